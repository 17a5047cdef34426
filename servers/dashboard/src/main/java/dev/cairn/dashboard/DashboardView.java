package dev.cairn.dashboard;

/// One route of the dashboard's API. Called by several threads at once.
@FunctionalInterface
interface DashboardView {
  /// The response, to be written as JSON. Throws [IllegalArgumentException] for a bad request and
  /// [java.util.NoSuchElementException] if what it names does not exist.
  Record answer(ViewRequest request);
}
