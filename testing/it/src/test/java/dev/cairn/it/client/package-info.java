/// The Java client on real processes.
@NullMarked
package dev.cairn.it.client;

import org.jspecify.annotations.NullMarked;
