// Puts each diagram into a frame that scrolls. A button, or a click on the diagram, switches between the width of the
// page and a size at which its text is readable.
for (const diagram of document.querySelectorAll("article :is(img, .mermaid)")) {
  const frame = Object.assign(document.createElement("span"), { className: "site-diagram" });
  const button = Object.assign(document.createElement("button"), { className: "site-diagram-size" });
  button.textContent = "Enlarge";
  frame.onclick = button.onclick = () => {
    button.textContent = frame.classList.toggle("site-enlarged") ? "Fit to the page" : "Enlarge";
  };
  diagram.replaceWith(button, frame);
  frame.append(diagram);
}
