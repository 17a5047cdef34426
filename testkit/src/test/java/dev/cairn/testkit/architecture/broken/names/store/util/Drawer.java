package dev.cairn.testkit.architecture.broken.names.store.util;

/// Lies where anything might.
record Drawer(int things) {}
