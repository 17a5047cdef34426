package dev.cairn.testkit.architecture.broken.arrows.cellar;

/// Lies in a module of which no table knows.
record Unknown(int value) {}
