# shellcheck shell=bash
# Starts the server, unless its volume has lost its data.
data=volume/data
started=${POD_STATE_DIR:-/dev/shm}/cairn-started
if [[ ! -e $data/CAIRN && ! -e $data/LOCK.cairn ]]; then
  if [[ $VOLUME_HAS_DATA == true || -e $started ]]; then
    echo "the volume has lost its data; see the conditions of the CairnCluster" >&2
    exit 86
  fi
  mkdir -p $data && touch $data/LOCK.cairn || exit
fi
touch "$started"
PATH=$PATH:/opt/cairn
exec cairn "$@"
