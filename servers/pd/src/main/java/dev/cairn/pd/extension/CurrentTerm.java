package dev.cairn.pd.extension;

import com.google.common.collect.ImmutableClassToInstanceMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The components of the current term, for what outlives a term, such as metrics and readiness
/// checks. Each term is published as one immutable object. Thread-safe.
public final class CurrentTerm {
  private volatile ImmutableClassToInstanceMap<Object> components =
      ImmutableClassToInstanceMap.of();

  /// Gives the component of this type, or null unless this member is the leader.
  public <T> Supplier<@Nullable T> find(Class<T> type) {
    return () -> components.getInstance(type);
  }

  /// Replaces all components.
  public void set(ImmutableClassToInstanceMap<Object> components) {
    this.components = components;
  }
}
