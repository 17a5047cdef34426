/// The statement's settings, and its errors and warnings.
@NullMarked
package dev.cairn.coprocessor.context;

import org.jspecify.annotations.NullMarked;
