package dev.synod.judges;

import java.util.ArrayList;
import java.util.List;

/**
 * A pattern that selects classes or a method.
 *
 * @param type the end of the full name of a class, such as {@code TestCreate} or {@code test.ACLTest}; a
 *     {@code *} stands for any characters
 * @param method the method; empty for the whole class
 */
record Selection(String type, String method) {
    static Selection of(String text) {
        int mark = text.indexOf('#');
        return mark < 0
                ? new Selection(text, "")
                : new Selection(text.substring(0, mark), text.substring(mark + 1));
    }

    boolean isWholeClass() {
        return method.isEmpty();
    }

    boolean selects(String fullName) {
        return fullName.matches("(.*\\.)?" + type.replace(".", "\\.").replace("*", ".*"));
    }

    boolean selects(String fullName, String ofMethod) {
        return selects(fullName) && method.equals(ofMethod);
    }

    /** The methods that these patterns select of a class; none if one of them selects all. */
    static List<String> methods(List<Selection> selections, String fullName) {
        List<String> methods = new ArrayList<>();
        for (Selection selection : selections) {
            if (selection.selects(fullName)) {
                if (selection.isWholeClass()) {
                    return List.of();
                }
                methods.add(selection.method());
            }
        }
        return List.copyOf(methods);
    }
}
