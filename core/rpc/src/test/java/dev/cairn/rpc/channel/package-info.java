@NullMarked
package dev.cairn.rpc.channel;

import org.jspecify.annotations.NullMarked;
