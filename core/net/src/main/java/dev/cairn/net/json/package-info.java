/// The JSON mapper that all modules share: [Json].
@NullMarked
package dev.cairn.net.json;

import org.jspecify.annotations.NullMarked;
