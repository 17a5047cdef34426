package dev.cairn.runner.worker;

import java.io.Serializable;

/// A request to run the tests of one class.
///
/// @param tags a JUnit tag expression that the tests must match; empty for all
/// @param methods a regular expression that the names of their methods must match
public record TestJob(String className, String tags, String methods) implements Serializable {
  /// Whether the class is an integration test.
  public boolean isIntegrationTest() {
    return className.endsWith("IT");
  }
}
