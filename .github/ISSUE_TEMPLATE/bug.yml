name: Bug report
description: Tidelog does something wrong. To report a vulnerability, follow SECURITY.md instead.
labels: [bug]
body:
  - type: dropdown
    id: component
    attributes:
      label: Component
      options: [Broker, CLI, Console, '@tidelog/client', '@tidelog/kafkajs', '@tidelog/schemas', '@tidelog/testing', Deployment, Documentation]
    validations: { required: true }
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: If Apache Kafka or kafkajs behaves differently, say how.
    validations: { required: true }
  - type: textarea
    id: reproduction
    attributes:
      label: Steps to reproduce
      description: A short test with @tidelog/testing is ideal.
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `tidelog --version` and `node --version`, your operating system, and your Kafka client.
    validations: { required: true }
  - type: textarea
    id: diagnostics
    attributes:
      label: Logs and the output of `tidelog doctor`
      description: Remove passwords and tokens first.
      render: text
