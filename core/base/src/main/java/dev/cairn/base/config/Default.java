package dev.cairn.base.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// The default of a configuration key, which [ConfigRecords#defaults] reads.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Default {
  /// The value as `--set` takes it, such as `10s`. On a table, `key=value,...` for the keys that
  /// differ from the defaults of its record.
  String value();
}
