// Each icon is one stroked path in a square of 24 units.
const paths = {
  menu: "M4 7h16M4 12h16M4 17h16",
  close: "M6 6l12 12M18 6 6 18",
  search: "M17 10.5a6.5 6.5 0 1 1-13 0 6.5 6.5 0 0 1 13 0M15.5 15.5 20 20",
  plus: "M12 5v14M5 12h14",
  up: "M12 19V5M6 11l6-6 6 6",
  down: "M12 5v14M6 13l6 6 6-6",
  download: "M12 4v11M7 10l5 5 5-5M5 20h14",
  file: "M6 3h8l4 4v14H6zM14 3v4h4",
  folder: "M3 5h6l2 3h10v11H3z",
  photo: "M4 5h16v14H4zM4 16l5-5 4 4 2-2 5 4M15.5 9h.01",
  more: "M11.4 5h1.2v1.2h-1.2zM11.4 11.4h1.2v1.2h-1.2zM11.4 17.8h1.2V19h-1.2z",
  left: "M15 5l-7 7 7 7",
  right: "M9 5l7 7-7 7",
  room: "M10 4 8 20M16 4l-2 16M5 9h15M4 15h15",
  pencil: "M4 20l1-5L16 4l4 4L9 19zM14 6l4 4",
  unlocked: "M5 11h14v9H5zM8 11V7a4 4 0 0 1 7.7-1.5",
  locked: "M5 11h14v9H5zM8 11V7a4 4 0 0 1 8 0v4",
  bell: "M4 17h16l-2-3V10a6 6 0 0 0-12 0v4zM10 20.5h4",
  muted: "M4 17h13M6 10v4l-2 3M18 13v-3a6 6 0 0 0-9.5-4.9M10 20.5h4M4 4l16 16",
  phone: "M7 3h10v18H7zM11 18h2",
  guests: "M13 8a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0M3 20a6.5 6.5 0 0 1 13 0M19 8v6M16 11h6",
  people:
    "M12.5 8a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0M2.5 20a6.5 6.5 0 0 1 13 0M16 4.7a3.5 3.5 0 0 1 0 6.6M18 14.3a6.5 6.5 0 0 1 3.5 5.7",
  note: "M6 4h12v17l-6-4-6 4z",
  trash: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
  settings: "M4 7h9M17 7h3M4 17h3M11 17h9M17 7a2 2 0 1 1-4 0 2 2 0 0 1 4 0M11 17a2 2 0 1 1-4 0 2 2 0 0 1 4 0",
  power: "M12 3v8M7 6.5a8 8 0 1 0 10 0",
  computer: "M5 6h14v10H5zM2 19h20",
};

export type IconName = keyof typeof paths;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}

export function IconButton({ icon, label, onClick }: { icon: IconName; label: string; onClick(): void }) {
  return (
    <button type="button" class="round" aria-label={label} title={label} onClick={onClick}>
      <Icon name={icon} />
    </button>
  );
}

/** Brand draws its logo itself, because a guest who was dismissed can load nothing. */
export function Brand() {
  return (
    <p class="brand">
      <svg viewBox="0 0 32 32" width="26" height="26" fill="#2f7dd1" aria-hidden="true">
        <path d="M16 6 6 24h20z" fill="none" stroke="#2f7dd1" stroke-width="2" />
        <circle cx="16" cy="6" r="4" />
        <circle cx="6" cy="24" r="4" />
        <circle cx="26" cy="24" r="4" />
      </svg>
      zyre chat
    </p>
  );
}
