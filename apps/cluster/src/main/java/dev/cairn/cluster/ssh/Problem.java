package dev.cairn.cluster.ssh;

import java.util.Locale;

/// A finding of [HostChecks].
///
/// @param location the topology file, with the line that the problem concerns if there is one
public record Problem(Severity severity, String location, String text) {
  /// An error stops a change, and a warning does not.
  public enum Severity {
    ERROR,
    WARNING
  }

  static Problem error(String location, String text) {
    return new Problem(Severity.ERROR, location, text);
  }

  static Problem warning(String location, String text) {
    return new Problem(Severity.WARNING, location, text);
  }

  static Problem of(boolean isError, String location, String text) {
    return isError ? error(location, text) : warning(location, text);
  }

  public boolean isError() {
    return severity == Severity.ERROR;
  }

  /// One line for a person.
  public String line() {
    return severity.name().toLowerCase(Locale.ROOT) + ": " + location + ": " + text;
  }
}
