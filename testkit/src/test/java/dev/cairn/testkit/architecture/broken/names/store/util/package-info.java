/// Breaks a law.
@NullMarked
package dev.cairn.testkit.architecture.broken.names.store.util;

import org.jspecify.annotations.NullMarked;
