/// Servers with few file descriptors, little memory or many threads.
@NullMarked
package dev.cairn.it.limits;

import org.jspecify.annotations.NullMarked;
