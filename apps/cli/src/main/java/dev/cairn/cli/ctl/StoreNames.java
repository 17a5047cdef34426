package dev.cairn.cli.ctl;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.pdapi.StoreResponse.Label;
import dev.cairn.net.pdapi.StoreResponse.Meta;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.tools.io.PdHttpClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// Translates between store IDs and names. A store's name is its label `name`. PD is asked once,
/// when a name is first needed. Not thread-safe.
final class StoreNames {
  private final PdHttpClient pd;
  private final CommandLine command;
  private @Nullable Map<Long, Meta> stores;

  /// An argument that names no store is a usage error of `command`.
  StoreNames(PdHttpClient pd, CommandLine command) {
    this.pd = pd;
    this.command = command;
  }

  /// Empty if the store has no name.
  static String nameIn(Meta store) {
    return store.labels().stream()
        .filter(label -> label.key().equalsIgnoreCase(StoreMeta.NAME_LABEL))
        .map(Label::value)
        .findFirst()
        .orElse("");
  }

  /// The ID that an argument stands for. A number is always an ID. A name stands for a Tombstone
  /// store only if no other store has it.
  long id(String argument) {
    if (argument.matches("[0-9]{1,18}")) {
      return Long.parseLong(argument);
    }
    var named =
        stores().values().stream()
            .filter(store -> !argument.isEmpty() && nameIn(store).equals(argument))
            .toList();
    var present = named.stream().filter(store -> !store.isTombstone()).toList();
    var candidates = present.isEmpty() ? named : present;
    if (candidates.size() == 1) {
      return candidates.getFirst().id();
    }
    throw new ParameterException(
        command,
        candidates.isEmpty()
            ? "'%s' is not a store ID or name; 'cairn ctl store' lists the stores"
                .formatted(argument)
            : "several stores have the name '%s'; give one of their IDs: %s"
                .formatted(
                    argument,
                    candidates.stream()
                        .map(store -> store.id() + " (" + store.stateName() + ")")
                        .collect(Collectors.joining(", "))));
  }

  /// Like [#id], for the commands that exit with 1 if an argument names no store.
  long idOrFail(String argument) {
    try {
      return id(argument);
    } catch (ParameterException e) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.valueOf(e.getMessage()));
    }
  }

  /// Empty if the store has no name.
  String name(long id) {
    var store = stores().get(id);
    return store == null ? "" : nameIn(store);
  }

  /// Such as `4 (s1)`.
  String title(long id) {
    return StoreMeta.title(id, name(id));
  }

  /// Such as `store 4 (s1)`.
  String describe(long id) {
    return "store " + title(id);
  }

  static String describe(Meta store) {
    return "store " + StoreMeta.title(store.id(), nameIn(store));
  }

  /// Such as `1=s1,4=s2`, for those of the stores that have a name.
  String pairs(List<Long> ids) {
    return ids.stream()
        .filter(id -> !name(id).isEmpty())
        .map(id -> id + "=" + name(id))
        .collect(Collectors.joining(","));
  }

  private Map<Long, Meta> stores() {
    if (stores == null) {
      var found = new TreeMap<Long, Meta>();
      pd.storesWithTombstones().forEach(entry -> found.put(entry.store().id(), entry.store()));
      stores = found;
    }
    return stores;
  }
}
