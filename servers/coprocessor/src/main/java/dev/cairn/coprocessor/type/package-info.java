/// SQL types, and the few representations in which their values are computed.
@NullMarked
package dev.cairn.coprocessor.type;

import org.jspecify.annotations.NullMarked;
