@NullMarked
package dev.cairn.multiraft.metrics;

import org.jspecify.annotations.NullMarked;
