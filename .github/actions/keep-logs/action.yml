name: Keep logs
description: Uploads the logs of a failed test run.
inputs:
  name:
    description: What was run.
    required: true
runs:
  using: composite
  steps:
    # They belong to root.
    - run: sudo sh -c 'cd /var/tmp && find bulkhead-test-* -maxdepth 5 -type f \( -name "*.log" -o -name "*.png" \) | tar -czf - -T -' > logs.tgz
      shell: bash
    - uses: actions/upload-artifact@v4
      with:
        name: logs-${{ inputs.name }}
        path: logs.tgz
