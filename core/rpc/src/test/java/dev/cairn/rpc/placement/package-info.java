@NullMarked
package dev.cairn.rpc.placement;

import org.jspecify.annotations.NullMarked;
