name: Evaluation result
description: Report a run of "tidelog debug soak", as in docs/operate/evaluating.md. Runs that passed are welcome too.
labels: [evaluation]
body:
  - type: dropdown
    id: verdict
    attributes:
      label: Result
      options: [Passed, Passed with a longer pause than the guide states, Failed, Incomplete]
    validations: { required: true }
  - type: textarea
    id: hosts
    attributes:
      label: Hosts
      description: The CPUs, memory, disks, operating system and network, and whether you used TLS or the backup.
    validations: { required: true }
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The output of `tidelog --version` and `node --version`.
    validations: { required: true }
  - type: textarea
    id: faults
    attributes:
      label: Faults
      description: Which faults you applied, on which host and at what time.
  - type: textarea
    id: output
    attributes:
      label: The output of `tidelog debug soak`
      description: After a violation, keep the topics and the nodes' logs.
      render: text
    validations: { required: true }
