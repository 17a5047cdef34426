package dev.cairn.pd.tolerance;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/// Whether the cluster survives the loss of any one store, PD member, host or zone. The components
/// are the JSON fields of `GET /pd/api/v1/fault-tolerance`.
///
/// @param risks one for each store, member, host or zone whose loss would stop something
public record FaultTolerance(
    Answer store, Answer member, Answer host, Answer zone, List<Risk> risks) {
  public FaultTolerance {
    risks = List.copyOf(risks);
  }

  /// Whether a loss is survived, from best to worst.
  public enum Survival {
    YES,
    UNKNOWN,
    NO;

    @JsonValue
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    Survival worst(Survival other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /// The answer for one kind of [Failure].
  ///
  /// @param survives the worse of `regions` and `pd`
  /// @param reason empty if the loss is survived, as is `remedy`
  public record Answer(
      Survival survives,
      Survival regions,
      Survival pd,
      Expected expected,
      String reason,
      String remedy) {}

  /// Whether the cluster is large enough to survive the loss: it has three such failure domains,
  /// and three replicas or members, running or not. Anything but a yes is then a fault.
  public record Expected(boolean regions, boolean pd) {}

  /// A store, member, host or zone whose loss would stop something.
  ///
  /// @param name for a store without a name, its id
  /// @param storeIds the stores that would be lost
  /// @param members the names of the PD members that would be lost
  /// @param regions the number of Regions that have a majority and would lose it
  /// @param pd whether PD would lose its majority
  public record Risk(
      Failure kind,
      String name,
      @JsonProperty("store_ids") List<Long> storeIds,
      List<String> members,
      int regions,
      boolean pd,
      String reason,
      String remedy) {}

  public Answer answer(Failure failure) {
    return switch (failure) {
      case STORE -> store;
      case MEMBER -> member;
      case HOST -> host;
      case ZONE -> zone;
    };
  }
}
