# Remembers where the running server's data and programs are, which spares each check the search in layout.sh.
# State files: layout

# The major version of the programs.
major=''

set_major() { major=$1; }

save_layout() {
  printf '%s\n' "$data" "$config" "$programs" "$major" >"$state/layout" || note_failed_write
}

recall_layout() {
  local saved_data='' saved_config='' saved_programs=''
  { read -r saved_data; read -r saved_config; read -r saved_programs; read -r major; } <"$state/layout"
  use_server "$saved_data" "$saved_config" "$saved_programs"
}

forget_layout() { forget layout; }
