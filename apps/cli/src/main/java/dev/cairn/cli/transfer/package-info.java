/// `cairn export` and `cairn import`.
@NullMarked
package dev.cairn.cli.transfer;

import org.jspecify.annotations.NullMarked;
