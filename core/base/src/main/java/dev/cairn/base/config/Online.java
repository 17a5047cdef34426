package dev.cairn.base.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// When an online change of a store's key takes effect. On a table it applies to the keys that do
/// not declare their own.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Online {
  Effect value();

  enum Effect {
    /// The key's user must read it at each use or follow its changes, because TiDB shows no warning
    /// for such a change.
    AT_ONCE,
    /// At once if RocksDB's memory can be resized on this platform, otherwise after a restart.
    IF_RESIZABLE,
    /// The default.
    AFTER_RESTART,
    /// The change is refused, because a mistake could keep the store from starting.
    NEVER
  }
}
