package dev.cairn.pd.extension;

import com.google.common.collect.ImmutableClassToInstanceMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The components of the current term, for what outlives a term, such as metrics and readiness
/// checks. They are one immutable object, which the leader replaces as a whole. Thread-safe.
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
