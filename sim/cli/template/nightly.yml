# Fuzzes new seeds each night. GitHub disables a scheduled workflow after 60 days without activity,
# so the schedule has a file of its own.
name: @NAME@ nightly
on:
  schedule: [{cron: "17 2 * * *"}]
permissions:
  contents: read
jobs:
  nightly:
    uses: ./.github/workflows/@NAME@.yml
