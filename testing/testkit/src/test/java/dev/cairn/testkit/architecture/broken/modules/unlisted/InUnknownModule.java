package dev.cairn.testkit.architecture.broken.modules.unlisted;

/// Is in a module that the table does not list.
record InUnknownModule(int value) {}
