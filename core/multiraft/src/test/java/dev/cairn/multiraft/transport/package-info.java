@NullMarked
package dev.cairn.multiraft.transport;

import org.jspecify.annotations.NullMarked;
