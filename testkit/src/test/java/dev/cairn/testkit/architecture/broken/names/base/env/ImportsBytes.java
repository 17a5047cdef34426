package dev.cairn.testkit.architecture.broken.names.base.env;

import dev.cairn.testkit.architecture.broken.names.base.bytes.Bytes;

/// May.
record ImportsBytes(Bytes bytes) {}
