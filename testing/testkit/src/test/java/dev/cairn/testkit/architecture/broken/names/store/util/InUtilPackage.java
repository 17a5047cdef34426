package dev.cairn.testkit.architecture.broken.names.store.util;

/// Is in a package with a catch-all name.
record InUtilPackage(int things) {}
