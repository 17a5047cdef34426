package dev.cairn.testkit.architecture.broken.names.base.env;

import dev.cairn.testkit.architecture.broken.names.base.bytes.Bytes;

/// Uses `bytes`, which is allowed.
record ImportsBytes(Bytes bytes) {}
