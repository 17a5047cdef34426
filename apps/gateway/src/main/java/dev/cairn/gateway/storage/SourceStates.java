package dev.cairn.gateway.storage;

import java.util.Optional;

/// What the sources remember across restarts, as text under a name. Blocking and thread-safe. Both
/// methods throw [dev.cairn.base.error.CairnException] while Cairn is unavailable.
public interface SourceStates {
  Optional<String> read(String name);

  void write(String name, String state);
}
