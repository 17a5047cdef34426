/// `cairn pd-recover`.
@NullMarked
package dev.cairn.cli.recover;

import org.jspecify.annotations.NullMarked;
