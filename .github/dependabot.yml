version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # Wait a week before adopting a release, because compromised versions are usually withdrawn within days.
    cooldown: { default-days: 7 }
    groups:
      development: { dependency-type: development }
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule: { interval: weekly }
  - package-ecosystem: docker
    directory: /deploy
    schedule: { interval: weekly }
