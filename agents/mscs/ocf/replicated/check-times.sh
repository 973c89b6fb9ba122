# When the last check has ended, for those who must notice that the checks hang: the guard, and the node's agent.
# State files: finished proof

note_finished_check() {
  read_clock
  remember finished "$now"
}

# The primary has admitted a new connection, and its check has reported whether commits wait (src/servers/primary-proof.ts).
note_proof() {
  read_clock
  remember proof "$now"
}
